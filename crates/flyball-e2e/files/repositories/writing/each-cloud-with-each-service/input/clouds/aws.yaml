cloud: aws
